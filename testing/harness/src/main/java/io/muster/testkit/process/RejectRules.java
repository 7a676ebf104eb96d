package io.muster.testkit.process;

import io.muster.testkit.process.NetworkLab.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Firewall rules in the hub that reject packets to ports of running nodes. Not thread-safe. */
final class RejectRules {

    /** Packets of {@code from} to one TCP port of {@code to}; addresses. */
    record Port(String from, String to, int number) {}

    private final List<String> nft;
    private final Map<Port, Refusal> rules = new LinkedHashMap<>();
    private boolean tableExists;

    /** @param launcher the command prefix that enters the namespace */
    RejectRules(List<String> launcher) {
        this.nft = new ArrayList<>(launcher);
        nft.add("nft");
    }

    /** The reason why reject rules are unavailable, if they are. */
    Optional<String> impossible() {
        Shell.Result version = Shell.attempt(List.of("nft", "--version"));
        if (!version.ok()) {
            return Optional.of("reject rules need the nft command (Debian package nftables)");
        }
        for (Refusal refusal : Refusal.values()) {
            Shell.Result result =
                    Shell.attempt(nftCommand("add table ip probe; add chain ip probe forward; add rule ip probe"
                            + " forward tcp dport 9 reject with " + refusal.nft + "; delete table ip probe"));
            if (!result.ok()) {
                return Optional.of("reject rules need nf_tables with reject in the kernel: " + result.output());
            }
        }
        return Optional.empty();
    }

    private List<String> nftCommand(String script) {
        List<String> command = new ArrayList<>(nft);
        command.add(script);
        return command;
    }

    void put(Port port, Refusal refusal) {
        rules.put(port, refusal);
        apply();
    }

    void remove(Port port) {
        if (rules.remove(port) == null) {
            throw new IllegalStateException(port + " does not refuse");
        }
        apply();
    }

    private void apply() {
        var script = new StringBuilder();
        if (!tableExists) {
            script.append("add table ip lab; add chain ip lab forward { type filter hook forward priority 0; }; ");
            tableExists = true;
        }
        script.append("flush chain ip lab forward");
        rules.forEach((port, refusal) -> script.append("; add rule ip lab forward ip saddr ")
                .append(port.from())
                .append(" ip daddr ")
                .append(port.to())
                .append(" tcp dport ")
                .append(port.number())
                .append(" counter reject with ")
                .append(refusal.nft));
        Shell.run(nftCommand(script.toString()));
    }

    /** Packets refused at the port since the last change to any. */
    long count(Port port) {
        List<String> command = new ArrayList<>(nft);
        command.addAll(List.of("list", "chain", "ip", "lab", "forward"));
        Matcher counted = Pattern.compile("ip saddr " + Pattern.quote(port.from()) + " ip daddr "
                        + Pattern.quote(port.to()) + " tcp dport " + port.number() + " counter packets (\\d+) ")
                .matcher(Shell.attempt(command).output());
        return counted.find() ? Long.parseLong(counted.group(1)) : 0;
    }
}
