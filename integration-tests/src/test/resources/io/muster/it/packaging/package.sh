# Run by PackageIT as a service of a container's own systemd.
set -eux
trap 'journalctl -u muster -n 20 --no-pager' ERR
show() { systemctl show --value -p "$1" muster; }
await() { until [ "$(show "$1")" = "$2" ]; do test $SECONDS -lt 400; sleep 0.5; done; } 2>/dev/null

dpkg --force-depends -i /first.deb # the machine's Java need not be a package
systemd-analyze verify --man=no muster.service

: a directory that is refused causes no loop
systemctl start --no-block muster
await ActiveState failed
journalctl --sync
journalctl -u muster | grep 'muster storage format'
systemctl reset-failed muster

: ready means that it takes work
sed -i 's/^#cluster.name=/cluster.name=/' /etc/muster/node.properties
systemctl enable --now muster
muster resources create orders --partitions 3 --replicas 1
test "$(stat -c %U "/proc/$(show MainPID)")" = muster
test -s /var/log/muster/gc.log

: a crash is followed by a restart
kill -9 "$(show MainPID)"
await NRestarts 1
await ActiveState active

: an upgrade keeps the process, the config file and the data
process=$(show MainPID)
echo broker.rack=edited >>/etc/muster/node.properties
dpkg-deb -R /first.deb /next
sed -i 's/^Version: .*/&+next/' /next/DEBIAN/control
dpkg-deb -Znone -b /next /next.deb
dpkg --force-depends -i /next.deb
muster health --wait 30s
test "$(show MainPID)" = "$process"
systemctl stop muster
test "$(show Result)" = success
systemctl start muster
muster brokers list -o wide | grep edited
test "$(muster resources list -o name)" = orders

: a purge stops the node and leaves only its data
touch /usr/share/muster/lib/classes-of-the-launcher.jsa
dpkg --purge muster
test "$(show ActiveState)" = inactive
test ! -e /usr/share/muster
test ! -e /etc/muster
test -f /var/lib/muster/meta.properties
echo all steps passed
