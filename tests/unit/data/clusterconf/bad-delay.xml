<cluster name="c" config_version="1">
<fence_daemon post_join_delay="soon"/>
</cluster>
