package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicTokenHandler;
import io.weir.protocol.hash.Sha256;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The tokens of Retry packets (RFC 9000 §8.1.2), with which a client proves that it receives packets at its address. A token is
 * a MAC, the time of issue, and the client's first connection id. The MAC also covers address and port. Confined to its loop.
 */
final class RetryTokens implements QuicTokenHandler {
    static final long VALID_NANOS = 10_000_000_000L;

    private static final String ALGORITHM = "HmacSHA256";
    private static final int MAC_BYTES = 16;
    private static final int ID_OFFSET = MAC_BYTES + Long.BYTES;

    private final Mac mac;
    private final LongSupplier clock;
    private final BooleanSupplier required;

    /** @param required whether a client without a token gets a Retry now */
    RetryTokens(SecretKeySpec key, LongSupplier clock, BooleanSupplier required) {
        this.clock = clock;
        this.required = required;
        this.mac = Sha256.hmac(key);
    }

    static SecretKeySpec newKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return new SecretKeySpec(key, ALGORITHM);
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf firstId, InetSocketAddress client) {
        if (!required.getAsBoolean()) {
            return false;
        }
        int start = out.writerIndex();
        out.writeZero(MAC_BYTES)
                .writeLong(clock.getAsLong())
                .writeBytes(firstId, firstId.readerIndex(), firstId.readableBytes());
        out.setBytes(start, sign(out.slice(start, out.writerIndex() - start), client));
        return true;
    }

    private byte[] sign(ByteBuf token, InetSocketAddress client) {
        byte[] address = client.getAddress().getAddress();
        mac.update((byte) address.length);
        mac.update(address);
        mac.update((byte) (client.getPort() >> 8));
        mac.update((byte) client.getPort());
        mac.update(token.nioBuffer(token.readerIndex() + MAC_BYTES, token.readableBytes() - MAC_BYTES));
        return Arrays.copyOf(mac.doFinal(), MAC_BYTES);
    }

    @Override
    public int validateToken(ByteBuf token, InetSocketAddress client) {
        if (token.readableBytes() < ID_OFFSET || token.readableBytes() > maxTokenLength()) {
            return -1;
        }
        long age = clock.getAsLong() - token.getLong(token.readerIndex() + MAC_BYTES);
        byte[] shown = ByteBufUtil.getBytes(token, token.readerIndex(), MAC_BYTES);
        return age >= 0 && age <= VALID_NANOS && MessageDigest.isEqual(shown, sign(token, client)) ? ID_OFFSET : -1;
    }

    /** Netty takes the packet's connection id for one of ours without a look at its length. */
    @Override
    public TokenValidationResult validateToken(ByteBuf token, InetSocketAddress client, ByteBuf id) {
        return id.readableBytes() == ConnectionIds.LENGTH
                ? QuicTokenHandler.super.validateToken(token, client, id)
                : TokenValidationResult.invalidToken();
    }

    @Override
    public int maxTokenLength() {
        return ID_OFFSET + Quic.MAX_CONN_ID_LEN;
    }
}
