/**
 * Runs a member of a Balsa cluster in a Vert.x application.
 *
 * <p>Start a member with {@link io.balsa.Balsa#start}, or deploy {@link io.balsa.BalsaVerticle}.
 * Both are configured by {@link io.balsa.BalsaOptions}. The client API is in {@link
 * io.balsa.client}.
 *
 * <p>Unless stated otherwise, arguments must not be null, and methods do not return null.
 */
@ModuleGen(name = "balsa", groupPackage = "io.balsa")
package io.balsa;

import io.vertx.codegen.annotations.ModuleGen;
