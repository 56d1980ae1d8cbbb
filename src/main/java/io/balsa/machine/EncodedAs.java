package io.balsa.machine;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Keeps the original name of a renamed record, record component or enum constant in {@linkplain
 * Codec#json JSON}. The codec writes the original name, and accepts both names when it reads. The
 * rename then changes no bytes, so stored values, pending timers, old clients and a rollback all
 * keep working.
 *
 * <pre>
 * &#64;EncodedAs("Expire")
 * record TimeOut(&#64;EncodedAs("id") String job) implements Command {}
 * </pre>
 *
 * <p>A record's own name appears in JSON only if the record implements a sealed interface. Other
 * records can be renamed without this annotation, unless values remain that were stored while the
 * record implemented one.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface EncodedAs {
  /** The name before the first rename. */
  String value();
}
