/* SPDX-License-Identifier: BSD-3-Clause */
/* Descriptions of disk I/O errors in storage terms; see device_error() in device.h. */
#include <errno.h>
#include <string.h>

#include "device.h"
#include "nfs.h"

const char *device_error(int error)
{
	switch (error) {
	case EBADE:
		return "the disk is reserved by another host";
	case ENOLINK:
		return "no path to the storage";
	case ESTALE:
		return "stale NFS file handle";
	case NFS_NOT_REGULAR:
		return "a symbolic link or a special file on a share";
	case DEVICE_LABEL_CHANGED:
		return "the disk label has changed, so writes are suspended";
	case DEVICE_NOT_OPENED:
		return "qdiskd was started without the disk";
	case EREMOTEIO:
		return "the storage rejected the request";
	default:
		return strerror(error);
	}
}
