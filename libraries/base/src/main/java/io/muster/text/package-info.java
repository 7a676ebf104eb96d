/** Text utilities: escaping of untrusted text for logs, tables and the metadata log, text file decoding and spelling suggestions. Depends on nothing. */
@NullMarked
package io.muster.text;

import org.jspecify.annotations.NullMarked;
