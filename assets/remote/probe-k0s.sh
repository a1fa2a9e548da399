# How k0s is configured; included by probe-distro.sh. From k0sproject/k0s: pkg/config/cli.go and
# cmd/controller/controller.go.

# controller_options: the tables that probe-distro.sh describes. Helm values in k0s.yaml can have secrets under any name.
controller_options() {
	aliases='c=config d=debug v=verbose l=logging' variables="${env_prefix}TOKEN=token"
	switches='^(enable-.*|single|no-taints|debug|verbose|ignore-pre-flight-checks|init-only)$' positional=token
	wanted='^spec[.](storage[.]|api[.](address|port|k0sApiPort|externalAddress|extraArgs[.](encryption-provider-config|audit-[a-z-]*))$)' version_arg=version
	find_files=true say_tokens=controller_tokens
}

# controller_tokens: whether the controller has a join token.
controller_tokens() {
	f=$(setting_in "$settings" token-file)
	if [ -n "$(setting_in "$settings" token)" ] || { [ -f "$f" ] && [ -s "$f" ]; }; then say join_token 1; fi
}
