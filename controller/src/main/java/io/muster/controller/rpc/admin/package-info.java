/** The admin and status services. */
@NullMarked
package io.muster.controller.rpc.admin;

import org.jspecify.annotations.NullMarked;
