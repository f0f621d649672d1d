package org.raftactors.internal.support.codec;

import java.nio.ByteBuffer;

/**
 * A client's request, or an answer to it, as a frame of a link. After the length of the frame come
 * the version, the sender, the recipient, the manifest, CRC32C of all that, and the message with
 * its length. The versions begin at 128, which tells these frames from {@link PeerFrames}.
 *
 * @param sender the id of the sending node
 * @param recipient the actor path to which remoting would deliver the message
 * @param manifest of the message, as {@link RaftSerializer} names it
 * @param message as {@link RaftSerializer} writes it, with checksums of its own
 */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
public record ClientFrame(String sender, String recipient, String manifest, byte[] message) {

  /** The newest version that this release reads. */
  public static final int VERSION = 128;

  private static final int FIXED_BYTES = 1 + 5 * Integer.BYTES;

  /** Tells whether the bytes of a frame, without its length, are of this kind. */
  public static boolean isOne(byte[] frame) {
    return frame.length > 0 && Byte.toUnsignedInt(frame[0]) >= VERSION;
  }

  /**
   * Decodes the bytes of a frame, without its length.
   *
   * @throws DecodeException if the frame is damaged, or of another version
   */
  public static ClientFrame decode(byte[] frame) {
    ByteReader in = new ByteReader("frame of a client", frame, VERSION, VERSION);
    String sender = in.getText("sender");
    String recipient = in.getText("recipient");
    String manifest = in.getText("manifest");
    in.checkHeader();
    return new ClientFrame(sender, recipient, manifest, in.getBytes("message"));
  }

  /** Returns the frame with its length, ready to be read. */
  public ByteBuffer encode() {
    int texts = sender.length() + recipient.length() + manifest.length();
    ByteWriter out = ByteWriter.framed(FIXED_BYTES + texts + message.length);
    out.putByte(VERSION);
    out.putText(sender);
    out.putText(recipient);
    out.putText(manifest);
    out.putHeaderChecksum();
    out.putBytes(message);
    return out.toFrame();
  }
}
