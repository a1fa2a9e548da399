package planterms
