package io.muster.it.kubernetes;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a container sees: a new address, its host name, and a read-only root directory with its image and its volumes. */
final class Sandbox {
    /** The lab's own address on the pods' network. */
    static final String GATEWAY = "10.244.0.1";

    /** Has a script for each running pod, which runs its arguments in that pod's container. */
    static final Path ENTRANCES = Lab.DIR.resolve("enter");

    /** The cluster's DNS computes these names from the address, whether or not a pod has it. */
    private static final String POD_RECORDS = IntStream.range(10, 255)
            .mapToObj(host -> "10.244.0.%d 10-244-0-%<d.%s.pod\n".formatted(host, Api.NAMESPACE))
            .collect(Collectors.joining());

    private final Api.Pod pod;
    private final String link;
    private final String address;
    private final Path root;
    private final Image image;
    private String hosts = "";

    static void createNetwork() {
        Shell.run("""
                ip link add pods address 02:00:00:00:00:01 up type bridge # without an address, it would change with its ports
                ip address add "$1/24" dev pods
                """, GATEWAY);
    }

    /** @param number unique in the lab */
    Sandbox(Api.Pod pod, int number, Map<String, Path> volumes) {
        Api.Container container = pod.spec().containers().get(0);
        this.pod = pod;
        link = "pod" + number;
        address = "10.244.0." + (10 + number);
        root = Lab.DIR.resolve(link);
        image = Image.named(container.image());
        Shell.run("""
                link=$1 address=$2 root=$3 name=$4
                ip netns add "$link"
                ip link add "$link" up master pods type veth peer name eth0 netns "$link"
                ip -n "$link" address add "$address/24" dev eth0
                ip -n "$link" link set eth0 up
                ip -n "$link" link set lo up
                touch "$root.uts"
                unshare --uts="$root.uts" hostname "$name"
                mkdir -p "$root/etc"
                echo 'hosts: files' >"$root/etc/nsswitch.conf"
                for dir in /bin /dev /etc/java* /lib /lib64 /proc /usr "$5"; do
                    [[ ! -d $dir ]] || mount --mkdir -o bind,ro "$dir" "$root$dir"
                done
                """, link, address, root, pod.metadata().name(), Image.JAVA_HOME);
        mount(image.content(), image.location().toString());
        for (Api.Mount each : container.volumeMounts()) {
            mount(Objects.requireNonNull(volumes.get(each.name())), each.mountPath());
        }
    }

    private void mount(Path source, String target) {
        Shell.run("mount --mkdir --bind \"$1\" \"$2\"", source, root + target);
    }

    String address() {
        return address;
    }

    Image image() {
        return image;
    }

    /** Makes the container ready to run commands, also those of {@code kubectl exec}. */
    void open(Map<String, String> environment) {
        String variables = environment.entrySet().stream()
                .map(variable -> "'" + variable.toString().replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        int user = pod.spec().securityContext().runAsUser();
        TextFiles.write(entrance(), """
                exec nsenter --net=/run/netns/%1$s --uts=%2$s.uts chroot --userspec=+%3$d:+%3$d %2$s env -i -C '%4$s' %5$s "$@"
                """.formatted(link, root, user, image.location(), variables));
    }

    Process start(List<String> command, Path log) {
        return Shell.background(log, "source " + entrance(), command.toArray());
    }

    /** @param records lines of a hosts file: all that the cluster's DNS knows */
    void resolve(String records) {
        String all = "127.0.0.1 localhost\n" + address + " " + pod.metadata().name() + "\n" + POD_RECORDS + records;
        if (!all.equals(hosts)) {
            hosts = all;
            TextFiles.write(root.resolve("etc/hosts"), all);
        }
    }

    /** From now on, nothing responds at the address. */
    void close() {
        Shell.run("ip link delete \"$1\" && rm \"$2\"", link, entrance());
    }

    private Path entrance() {
        return ENTRANCES.resolve(pod.metadata().name());
    }
}
