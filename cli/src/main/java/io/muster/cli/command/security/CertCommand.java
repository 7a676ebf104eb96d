package io.muster.cli.command.security;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.muster.cli.cert.CertificateAuthority;
import io.muster.cli.cert.CertificateFacts;
import io.muster.cli.cert.CertificateFiles;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.input.DurationConverter;
import io.muster.cli.input.NodeIdConverter;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputOption;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.NodeId;
import io.muster.security.Principal;
import io.muster.security.SecurityFiles;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster cert}. */
@Command(
        description =
                "Create and inspect node and user certificates, for clusters without an existing certificate authority "
                        + "(CA).",
        subcommands = {
            CertCommand.Ca.class,
            CertCommand.Node.class,
            CertCommand.User.class,
            CertCommand.Renew.class,
            CertCommand.Show.class
        })
public final class CertCommand extends GroupCommand {
    /** Base of the commands that make files. */
    abstract static class Make implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public final Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            make(out);
            out.flush();
            return ExitCodes.OK;
        }

        abstract void make(PrintWriter out);
    }

    @Command(
            name = "ca",
            description = {
                "Create a CA: ca.key, which signs certificates, and ca.pem, which every node and user needs.",
                "Keep ca.key away from the nodes. Existing files are never overwritten."
            })
    static final class Ca extends Make {
        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = ".",
                description = "Directory for the files. Default: the working directory.")
        private Path dir = Path.of(".");

        @Option(
                names = "--domain",
                paramLabel = "NAME",
                defaultValue = "muster",
                description =
                        "Trust domain. Nodes accept only certificates of their own trust domain. Default: ${DEFAULT-VALUE}.")
        private String domain = "muster";

        @Option(
                names = "--valid",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                defaultValue = "3650d",
                description = "Validity period of the CA: 3650d. Default: ${DEFAULT-VALUE}.")
        private Duration valid = Duration.ofDays(3650);

        @Override
        protected void make(PrintWriter out) {
            CertificateAuthority made = CertificateAuthority.create(dir, domain, valid);
            CertificateFacts.of(made.file(), made.certificate()).print(out);
        }
    }

    /** Where the authority is. */
    static final class AuthorityOption {
        @Option(
                names = "--ca",
                paramLabel = "DIR",
                defaultValue = ".",
                description = "CA directory, with ca.key and ca.pem. Default: the working directory.")
        private Path dir = Path.of(".");

        CertificateAuthority open() {
            return CertificateAuthority.open(dir);
        }
    }

    /** Base of the commands that issue a certificate with a new key. */
    abstract static class Issue extends Make {
        @Mixin
        private AuthorityOption authority = new AuthorityOption();

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = ".",
                description = "Directory for the new files. Default: the working directory.")
        private Path dir = Path.of(".");

        final SecurityFiles issue(
                PrintWriter out, Principal.Kind kind, String name, List<String> hosts, Duration valid) {
            CertificateAuthority ca = authority.open();
            Principal holder;
            try {
                holder = Principal.parse(new Principal(ca.domain(), kind, name).uri());
            } catch (IllegalArgumentException e) {
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "'" + name + "' cannot be the name in a certificate: use up to 64 letters, digits, dots, "
                                + "underscores and hyphens; for a node, its id.",
                        e);
            }
            SecurityFiles files = ca.issue(holder, hosts, valid, dir);
            CertificateFacts.of(
                            files.certificate(),
                            CertificateFiles.all(files.certificate()).get(0))
                    .print(out);
            return files;
        }
    }

    @Command(
            name = "node",
            description = {
                "Issue the certificate of a node: node-ID.key and node-ID.pem.",
                "It prints the lines for the config file of the node."
            })
    static final class Node extends Issue {
        @Parameters(
                paramLabel = "ID",
                converter = NodeIdConverter.class,
                description =
                        "The node.id of the node; auto for one certificate that all brokers with node.id=auto share.")
        private int id;

        @Option(
                names = "--host",
                paramLabel = "HOST[,HOST...]",
                split = ",",
                required = true,
                description =
                        "Host names and addresses at which others reach the node: those of its advertised.listener and "
                                + "of its entry in controller.quorum.voters.")
        private List<String> hosts = new ArrayList<>();

        @Option(
                names = "--valid",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                defaultValue = "365d",
                description = "Validity period. Default: ${DEFAULT-VALUE}.")
        private Duration valid = Duration.ofDays(365);

        @Override
        protected void make(PrintWriter out) {
            SecurityFiles files = issue(out, Principal.Kind.NODE, NodeId.text(id), hosts, valid);
            out.println();
            out.print(CertificateFiles.configText(files.absolute()));
        }
    }

    /** What a person or program may do. */
    enum UserRole {
        /** Change the cluster. */
        operator(Principal.Kind.OPERATOR),
        /** Look at it. */
        viewer(Principal.Kind.VIEWER);

        private final Principal.Kind kind;

        UserRole(Principal.Kind kind) {
            this.kind = kind;
        }
    }

    @Command(
            name = "user",
            description = {
                "Issue the certificate of a person or a program: ROLE-NAME.key and ROLE-NAME.pem.",
                "Also writes ROLE-NAME.properties, which refers to both; pass it to commands with --config."
            })
    static final class User extends Issue {
        @Parameters(
                paramLabel = "NAME",
                description = "Name of the person or program, as the cluster's history shows it.")
        private String name = "";

        @Option(
                names = "--role",
                paramLabel = "operator|viewer",
                defaultValue = "operator",
                description = "operator: may change the cluster. viewer: may only read. Default: ${DEFAULT-VALUE}.")
        private UserRole role = UserRole.operator;

        @Option(
                names = "--valid",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                defaultValue = "30d",
                description = "Validity period: 12h, 30d. Default: ${DEFAULT-VALUE}.")
        private Duration valid = Duration.ofDays(30);

        @Override
        protected void make(PrintWriter out) {
            SecurityFiles files = issue(out, role.kind, name, List.of(), valid);
            Path config = CertificateFiles.writeConfig(files);
            out.println();
            out.println("Use it with: muster brokers list --config " + config);
        }
    }

    @Command(
            name = "renew",
            description = {
                "Renew a certificate, keeping its key, name and hosts.",
                "A running node uses it within ten seconds."
            })
    static final class Renew extends Make {
        @Mixin
        private AuthorityOption authority = new AuthorityOption();

        @Parameters(paramLabel = "FILE", description = "The certificate, such as node-1.pem.")
        private Path file = Path.of("");

        @Option(
                names = "--valid",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "Validity period. Default: that of the old certificate.")
        private @Nullable Duration valid;

        @Override
        protected void make(PrintWriter out) {
            CertificateFacts.of(file, authority.open().renew(file, Optional.ofNullable(valid)))
                    .print(out);
        }
    }

    @Command(name = "show", description = "Show the subject, hosts and expiry of certificates.")
    static final class Show implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(paramLabel = "FILE", arity = "1..*", description = "Files with certificates in PEM format.")
        private List<Path> files = new ArrayList<>();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            PrintWriter out = spec.commandLine().getOut();
            JsonArray all = new JsonArray();
            for (Path file : files) {
                for (X509Certificate certificate : CertificateFiles.all(file)) {
                    CertificateFacts facts = CertificateFacts.of(file, certificate);
                    if (output.isJson()) {
                        all.add(facts.toJson());
                    } else {
                        facts.print(out);
                    }
                }
            }
            if (output.isJson()) {
                JsonObject answer = new JsonObject();
                answer.add("certificates", all);
                out.println(Json.of(answer));
            }
            out.flush();
            return ExitCodes.OK;
        }
    }
}
