package org.raftactors.internal.support.codec;

/**
 * Bytes that are not what they should be: damaged, cut off, of an unknown version, or never ours.
 * The only exception that decoding throws, or a kind of it.
 */
public class DecodeException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * A refusal of bytes.
   *
   * @param message the problem, with what was expected and found
   */
  public DecodeException(String message) {
    super(message);
  }

  /**
   * A refusal of bytes that something else refused first.
   *
   * @param message the data that was being decoded
   * @param cause exception that refused them
   */
  public DecodeException(String message, Throwable cause) {
    super(message, cause);
  }
}
