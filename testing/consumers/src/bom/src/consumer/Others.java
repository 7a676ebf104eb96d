package consumer;

import com.google.protobuf.StringValue;

/** What this program does with its own libraries, after Muster was there. */
final class Others {
    private Others() {}

    static void use() {
        System.out.println("protobuf of the bom: " + StringValue.of("4").toByteString());
    }
}
