#!/usr/bin/env bash
# server.sh FOLDER MAPPER_PORT ERLANG_PORT PROGRAM [ARGUMENT...]: becomes rabbitmq-server or rabbitmqctl for the broker of a test, which
# keeps all it has in FOLDER and listens on loopback only.
set -euo pipefail
export HOME=$1 ERL_EPMD_PORT=$2 RABBITMQ_DIST_PORT=$3
program=$4
shift 4
cd "$HOME"
export ERL_EPMD_ADDRESS=127.0.0.1 RABBITMQ_NODENAME=weir@localhost RABBITMQ_CONF_ENV_FILE=/dev/null LANG=C.UTF-8
export RABBITMQ_CONFIG_FILE=$HOME/settings.conf RABBITMQ_ENABLED_PLUGINS_FILE=$HOME/plugins
export RABBITMQ_MNESIA_BASE=$HOME/data RABBITMQ_LOG_BASE=$HOME/logs
# Erlang's schedulers would spin while they wait.
erlang='-kernel inet_dist_use_interface {127,0,0,1} +S 1 +sbwt none +sbwtdcpu none +sbwtdio none'
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=$erlang RABBITMQ_CTL_ERL_ARGS=$erlang
export RUNNING_UNDER_SYSTEMD=1  # so that the server takes the place of its script, and a signal reaches it
exec "/usr/lib/rabbitmq/bin/$program" "$@"  # those in /usr/sbin change the user
