/**
 * Balsa in Spring Boot 3.5 and 4: a member or a client as a bean, a health indicator, metrics, and
 * a {@link io.balsa.spring.BalsaLockRegistry} for Spring Integration. Nothing is active without the
 * property {@code balsa.autoconfigure}. Start with {@link io.balsa.spring.BalsaAutoConfiguration}.
 *
 * <p>These classes are the same in the shaded artifact, and work with the application's Spring and
 * Micrometer. So of Balsa they may use only {@link io.balsa.jdk} and the client's exceptions, and
 * of Spring only what both versions have.
 */
package io.balsa.spring;
