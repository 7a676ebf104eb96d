/**
 * Which broker may hold or lead a partition, and which is preferred: the rules, the affinities, and the facts about brokers that they read.
 * Depends on no other package of the controller.
 */
@NullMarked
package io.muster.controller.placement.rules;

import org.jspecify.annotations.NullMarked;
