/** The metadata feed of a broker that runs in the process of a voter: it reads that voter's log directly. */
@NullMarked
package io.muster.voter.feed;

import org.jspecify.annotations.NullMarked;
