package io.muster.controller.lease;

/** The requests of a running broker do not reach a running voter. Both are node ids. */
public record BrokenLink(int voter, int broker) {}
