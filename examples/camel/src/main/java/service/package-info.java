/** An integration service whose routes, poller and customers each run on one node at a time. */
@NullMarked
package service;

import org.jspecify.annotations.NullMarked;
