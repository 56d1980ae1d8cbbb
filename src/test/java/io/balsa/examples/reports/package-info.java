/** A Spring Boot application, and its test on a test store for {@code docs/testing.md}. */
package io.balsa.examples.reports;
