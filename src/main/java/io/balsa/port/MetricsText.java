package io.balsa.port;

import java.util.ArrayList;
import java.util.List;

/**
 * Metrics in the Prometheus text format, version 0.0.4.
 *
 * <p>Balsa does not use the Prometheus client. An application's BOM would choose the version of
 * that library, and some versions reject names that dashboards expect, such as a gauge that ends in
 * {@code _info} or {@code _total}.
 */
public final class MetricsText {
  /** The media type of the format. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final StringBuilder text = new StringBuilder();

  /**
   * One series of a metric.
   *
   * @param labels names and values in turn
   */
  public record Sample(double value, List<String> labels) {
    /** A sample with these label names and values, in turn. */
    public static Sample of(double value, String... labels) {
      return new Sample(value, List.of(labels));
    }
  }

  /**
   * A histogram's observations up to a bound.
   *
   * @param count cumulative: includes the buckets with lower bounds
   */
  public record Bucket(double upperBound, long count) {}

  /**
   * One series of a histogram.
   *
   * @param buckets in ascending order, without that of {@code +Inf}
   * @param labels names and values in turn
   */
  public record Distribution(List<Bucket> buckets, long count, double sum, List<String> labels) {}

  /** Adds a gauge, unless it has no samples. */
  public void gauge(String name, String help, List<Sample> samples) {
    metric(name, "gauge", help, samples);
  }

  /** Adds a counter, unless it has no samples. The name includes {@code _total}. */
  public void counter(String name, String help, List<Sample> samples) {
    metric(name, "counter", help, samples);
  }

  /** Adds a histogram, unless it has no series. */
  public void histogram(String name, String help, List<Distribution> series) {
    if (!series.isEmpty()) {
      header(name, "histogram", help);
    }
    for (Distribution each : series) {
      for (Bucket bucket : each.buckets()) {
        bucket(name, each.labels(), Double.toString(bucket.upperBound()), bucket.count());
      }
      bucket(name, each.labels(), "+Inf", each.count());
      line(name + "_count", each.labels(), Long.toString(each.count()));
      line(name + "_sum", each.labels(), Double.toString(each.sum()));
    }
  }

  /** The metrics in the order in which they were added. */
  @Override
  public String toString() {
    return text.toString();
  }

  private void metric(String name, String type, String help, List<Sample> samples) {
    if (!samples.isEmpty()) {
      header(name, type, help);
      samples.forEach(sample -> line(name, sample.labels(), Double.toString(sample.value())));
    }
  }

  private void bucket(String name, List<String> labels, String bound, long count) {
    List<String> all = new ArrayList<>(labels);
    all.addAll(List.of("le", bound));
    line(name + "_bucket", all, Long.toString(count));
  }

  private void header(String name, String type, String help) {
    text.append("# HELP ").append(name).append(' ').append(escaped(help)).append('\n');
    text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  private void line(String name, List<String> labels, String value) {
    text.append(name);
    for (int i = 0; i < labels.size(); i += 2) {
      text.append(i == 0 ? '{' : ',').append(labels.get(i)).append("=\"");
      text.append(escaped(labels.get(i + 1)).replace("\"", "\\\"")).append('"');
    }
    text.append(labels.isEmpty() ? " " : "} ").append(value).append('\n');
  }

  private static String escaped(String text) {
    return text.replace("\\", "\\\\").replace("\n", "\\n");
  }
}
