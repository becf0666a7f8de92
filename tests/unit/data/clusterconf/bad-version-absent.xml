<cluster name="c"/>
