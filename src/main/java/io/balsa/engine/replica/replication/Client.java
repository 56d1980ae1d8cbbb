package io.balsa.engine.replica.replication;

/**
 * Somebody who takes turns with others.
 *
 * @param address that the answers go to
 * @param number of one connection among those that share the address
 */
public record Client(String address, long number) {}
