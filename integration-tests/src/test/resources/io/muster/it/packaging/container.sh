# Boots systemd on a throwaway overlay of this machine's own system, without a network, and runs one script there.
# Usage: unshare --mount bash container.sh SCRIPT
set -eu
mkdir -p over
mount -t tmpfs none over
mkdir over/upper over/work over/root
root=$PWD/over/root
mount -t overlay none -o lowerdir=/,upperdir=over/upper,workdir=over/work "$root"

# None of the machine's own services runs there, and nothing keeps a package from stopping its service.
rm -rf "${root:?}"/etc/systemd/system/* "${root:?}"/usr/sbin/policy-rc.d "${root:?}"/etc/fstab
cp "$1" "$root/steps.sh"
cp "$DIST"/../muster_*_all.deb "$root/first.deb"
cat >"$root/etc/systemd/system/steps.service" <<UNIT
[Unit]
SuccessAction=exit-force
FailureAction=exit-force
[Service]
ExecStart=/bin/bash /steps.sh
StandardOutput=file:/steps.out
UNIT
scope=(--register=no)
[ -d /run/systemd/system ] || scope+=(--keep-unit) # no systemd runs outside that could make a unit for it
trap 'cat "$root/steps.out"' EXIT
systemd-nspawn --quiet --directory "$root" --private-network "${scope[@]}" --link-journal=no --console=passive \
    --boot -- systemd.unit=steps.service systemd.firstboot=off systemd.show_status=no
