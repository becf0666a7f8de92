<cluster name="c" config_version="1"><cman cluster_id="65536"/></cluster>
