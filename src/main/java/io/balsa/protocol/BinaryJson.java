package io.balsa.protocol;

/**
 * Defines the binary encoding of JSON documents, in which keys and values need no base64. The Java
 * client uses it for batches, transactions, watches and backups.
 *
 * <p>A body is one protobuf message, whose fields are the tokens of the documents, in order. No
 * document states its length, so a member can send a long document in parts. An item is encoded as
 * in {@link BinaryPages}. A reader skips the fields that it does not know.
 *
 * <pre>
 * message Tokens {
 *   repeated mvccpb.KeyValue item = 1; // All fields of an item, in the open object.
 *   repeated string name = 2;          // The name of the next value.
 *   repeated bool object = 3;          // Opens an object.
 *   repeated bool array = 4;           // Opens an array.
 *   repeated bool end = 5;             // Closes the innermost object or array.
 *   repeated string text = 6;
 *   repeated bytes data = 7;
 *   repeated int64 number = 8;
 *   repeated bool flag = 9;
 *   repeated bool null = 10;
 * }
 * </pre>
 *
 * <p>For example, <code>{"key":"a","limit":5}</code> is the sequence object, name, data, name,
 * number, end. A client requests this encoding for a response with {@code Accept}.
 */
public final class BinaryJson {
  public static final String MEDIA_TYPE = "application/vnd.balsa.json+protobuf";

  /**
   * The query parameter that is {@code true} if a request's body has this encoding. {@code
   * Content-Type} would not be safe: if a proxy changed that header, a line inside a value could
   * run as a call of the batch.
   */
  public static final String BODY_PARAMETER = "binary";

  /** The field that has the type of a watch's event, such as {@code change}. */
  public static final String EVENT_FIELD = "event";

  // The field numbers of the tokens.
  static final int ITEM = 1;
  static final int NAME = 2;
  static final int OBJECT = 3;
  static final int ARRAY = 4;
  static final int END = 5;
  static final int TEXT = 6;
  static final int DATA = 7;
  static final int NUMBER = 8;
  static final int FLAG = 9;
  static final int NULL = 10;

  private BinaryJson() {}

  /** Returns whether a {@code Content-Type}, which may be null, names this encoding. */
  public static boolean isMediaType(String contentType) {
    return contentType != null && contentType.startsWith(MEDIA_TYPE);
  }
}
