#!/usr/bin/env bash
# class-archive.sh JAR: unpacks the service into the current directory, which must be empty, and writes classes.jsa there.
# The archive has the classes that one node loads until it has stored an order. It fits only this JVM and these jars.
set -euo pipefail

java -Djarmode=tools -jar "${1:?Name the jar of the service, such as target/shop.jar.}" extract --destination .
java -XX:ArchiveClassesAtExit=classes.jsa -Xlog:cds=off -jar shop.jar --shop.dir=training &
node=$!

stores_an_order() { # the image may have no curl
  exec 3<>/dev/tcp/127.0.0.1/8080 &&
    printf 'PUT /customers/training/orders/1 HTTP/1.0\r\n\r\n' >&3 &&
    head -n 1 <&3 | grep -q '^HTTP/1.. 2'
}

until (stores_an_order) 2>/dev/null; do
  if ((SECONDS > 300)) || ! kill -0 "$node" 2>/dev/null; then
    echo "The training run stored no order; see its output above." >&2
    kill "$node" 2>/dev/null
    exit 1
  fi
  sleep 0.5
done
kill "$node"
wait "$node" || true # the exit code of SIGTERM
rm -r training
test -s classes.jsa
