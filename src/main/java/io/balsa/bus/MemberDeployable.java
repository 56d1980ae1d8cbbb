package io.balsa.bus;

import io.vertx.core.Deployable;

/**
 * Marks a verticle as a part of a member. Every verticle that a member deploys must implement this
 * interface. When Vert.x closes, Balsa undeploys all other verticles first, and each member then
 * undeploys its own verticles in order.
 */
public interface MemberDeployable extends Deployable {}
