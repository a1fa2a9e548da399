# Causes detected only from logs, and their fixes.
diagnosis.bad-config.proxy.title: "peer traffic goes through an HTTP proxy"
diagnosis.bad-config.proxy.said: "an HTTP proxy responds instead of other members"
diagnosis.bad-config.proxy.why: "HTTPS_PROXY is set, so the process connects to other members through an HTTP proxy. The proxy refuses the connections or is unreachable."
diagnosis.do.exempt-from-proxy: "Add all member addresses, or their subnet, to NO_PROXY wherever HTTPS_PROXY is set (the unit, its env file, /etc/default/k3s, /etc/environment)."
