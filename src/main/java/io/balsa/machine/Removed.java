package io.balsa.machine;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the components that a stored record no longer has. The {@linkplain Codec#json JSON codec}
 * drops them when a command rewrites a value. It keeps any other unknown component, because newer
 * code may have stored it.
 *
 * <pre>
 * &#64;Removed("fax")
 * record Customer(String name, String mail) {}
 * </pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {
  /** The names that the components had in JSON. */
  String[] value();
}
