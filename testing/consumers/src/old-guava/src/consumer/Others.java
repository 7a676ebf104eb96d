package consumer;

import com.google.common.base.Objects;

/** What this program does with its own libraries, after Muster was there. */
final class Others {
    private Others() {}

    static void use() {
        System.out.println("guava of this program: " + Objects.equal(1, 1));
    }
}
