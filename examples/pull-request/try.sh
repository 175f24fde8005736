#!/bin/sh
# Commits the chart to a temporary repository, changes its values, and checks that change. Arguments go to `celgate check`.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
repository=$(mktemp -d)
trap 'rm -rf "$repository"' EXIT
cp -R "$here/shop" "$repository"
cd "$repository"

export GIT_CONFIG_GLOBAL=/dev/null GIT_AUTHOR_DATE=2026-01-01T00:00:00Z GIT_COMMITTER_DATE=2026-01-01T00:00:00Z
git init --quiet --initial-branch=main
git add shop
git -c user.name=example -c user.email=example@example.com commit --quiet --message='Add the shop'

cat >shop/values.yaml <<EOF
image: registry.example/shop:1.5.0
replicas: 3
databaseSize: 20Gi
uploads: false
EOF
"${CELGATE:-$here/../../bin/celgate}" check --base main "$@" .
