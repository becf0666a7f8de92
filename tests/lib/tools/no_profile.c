/* SPDX-License-Identifier: BSD-3-Clause */
/* Linked into every program of the coverage build. A test helper without instrumented code would
 * otherwise leave an empty default.profraw in its working directory. In all other programs the
 * compiler's own definition overrides this one. */
__attribute__((weak, visibility("hidden"))) const char __llvm_profile_filename[] = "/dev/null";
