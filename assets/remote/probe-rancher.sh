# How K3s and RKE2 are configured; included by probe-distro.sh. From k3s-io/k3s: pkg/cli/cmds/server.go,
# pkg/configfilearg/parser.go and pkg/clientaccess/token.go.

# rancher_options: the tables that probe-distro.sh describes.
rancher_options() {
	aliases='c=config d=data-dir t=token s=server i=node-ip o=write-kubeconfig l=log'
	variables='AWS_ACCESS_KEY_ID=etcd-s3-access-key AWS_SECRET_ACCESS_KEY=etcd-s3-secret-key AWS_SESSION_TOKEN=etcd-s3-session-token'
	for pair in CONFIG_FILE=config URL=server DATA_DIR=data-dir TOKEN=token TOKEN_FILE=token-file AGENT_TOKEN=agent-token \
		AGENT_TOKEN_FILE=agent-token-file CLUSTER_INIT=cluster-init CLUSTER_RESET=cluster-reset NODE_NAME=node-name \
		DATASTORE_ENDPOINT=datastore-endpoint SUPERVISOR_PORT=supervisor-port APISERVER_PORT=apiserver-port SELINUX=selinux \
		SYSTEM_DEFAULT_REGISTRY=system-default-registry CIS_PROFILE=profile AUDIT_POLICY_FILE=audit-policy-file; do
		variables="$variables $env_prefix$pair"
	done
	switches='^$' positional='' wanted='^[^.]+$' version_arg=--version
	find_files=rancher_files say_tokens=rancher_tokens
}

# rancher_files: the config file and its drop-ins, in the order in which they are read. Here the variable beats the flag.
rancher_files() {
	f=$(setting_in "$from_env" config)
	config_file=${f:-$config_file}
	config_files=$config_file
	for f in "$config_file".d/*; do
		case $f in *.[yY][aA][mM][lL] | *.[yY][mM][lL]) if [ ! -d "$f" ]; then config_files=$config_files$newline$f; fi ;; esac
	done
}

# rancher_tokens: the hashes of the token in the data directory, and of the configured one.
rancher_tokens() {
	say_token token "$(trimmed_file "$distro_dir/$token_file")"
	f=$(setting_in "$settings" token-file)
	if [ -n "$f" ]; then token=$(trimmed_file "$f"); else token=$(setting_in "$settings" token); fi
	say_token configured_token "$token"
}

# say_token NAME TOKEN: the hash of its password, and the hash of the CA that it contains, which is public.
say_token() {
	say "$1_hash" "$(token_hash "$2")"
	say "$1_ca" "$(printf '%s\n' "$2" | sed -n '1s/^K10\([0-9a-f]\{64\}\)::.*/\1/p')"
}

# trimmed_file FILE: its text without the white space around it.
trimmed_file() {
	if [ -f "$1" ]; then head -c 4096 <"$1" | sed 's/^[[:space:]]*//; s/[[:space:]]*$//; /^$/d'; fi 2>/dev/null
}

# token_hash TOKEN: the first 12 digits of the SHA-256 of its password, which is all of a short token, and the end of
# K10HASH::USER:PASSWORD. A bootstrap token has none. Only builtins see the token, so it is on no command line.
token_hash() {
	password=$1
	case $1 in
		'') return 0 ;;
		K10*)
			password=${1#K10} password=${password#*::}
			case $password in *:?*) password=${password#*:} ;; *) return 0 ;; esac
			;;
		*) if printf '%s\n' "$1" | grep -Eqx '[a-z0-9]{6}\.[a-z0-9]{16}'; then return 0; fi ;;
	esac
	printf '%s' "$password" | digest | cut -c 1-12
}
