package io.weir.node.budget;

import io.weir.node.budget.CostBound.NoPriceException;
import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import io.weir.node.models.ModelRequest.InvalidException;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The most that a request for images, speech, a transcription or a moderation can cost. Each needs a field of its own in the price. Pure. */
final class MediaBound {
    /** 6 kbit/s, the lowest rate of Opus. */
    private static final int BYTES_PER_SECOND = 750;

    /** The highest that a provider documents. */
    private static final int TOKENS_PER_SECOND = 32;

    private MediaBound() {}

    static CostBound of(ModelRequest sent, Price price) throws InvalidException, NoPriceException {
        Price.Units units = price.units();
        long bytes = sent.bytes().length;
        return switch (sent.api()) {
            case IMAGE, IMAGE_EDIT -> {
                String variant = orAuto(sent.text("quality")) + "/" + orAuto(sent.text("size"));
                Long each = units.perImage().find(variant);
                if (each == null) {
                    throw new NoPriceException("\"" + variant + "\" in per-image");
                }
                BigDecimal images =
                        BigDecimal.valueOf(each).multiply(BigDecimal.valueOf(Math.max(1, sent.positiveNumber("n"))));
                long context = price.limits().maxInput();
                long input = context > 0 && sent.api() == ModelApi.IMAGE_EDIT ? context : bytes;
                yield bound(
                        sent,
                        price,
                        images.add(ofTokens(price, TokenKind.IMAGE_INPUT, input, TokenKind.OUTPUT, 0)),
                        !price.has(TokenKind.OUTPUT));
            }
            case SPEECH -> {
                if (units.perMillionCharacters().isPresent()) {
                    String text = sent.json("input").asString("");
                    BigDecimal each =
                            BigDecimal.valueOf(units.perMillionCharacters().get(), 6);
                    yield bound(
                            sent,
                            price,
                            each.multiply(BigDecimal.valueOf(text.codePoints().count())),
                            true);
                }
                require(price.has(TokenKind.AUDIO_OUTPUT), "per-million-characters or audio-output");
                yield bound(
                        sent,
                        price,
                        ofTokens(
                                price,
                                TokenKind.INPUT,
                                bytes,
                                TokenKind.AUDIO_OUTPUT,
                                price.limits().maxOutput()),
                        false);
            }
            case TRANSCRIPTION, TRANSLATION -> {
                require(units.perMinute().isPresent() || price.has(TokenKind.AUDIO_INPUT), "per-minute or audio-input");
                long seconds = bytes / BYTES_PER_SECOND + 1;
                BigDecimal ofTokens = ofTokens(
                        price,
                        TokenKind.AUDIO_INPUT,
                        seconds * TOKENS_PER_SECOND,
                        TokenKind.OUTPUT,
                        price.limits().maxOutput());
                yield bound(
                        sent,
                        price,
                        ofTokens.add(
                                price.ofSeconds(BigDecimal.valueOf(seconds)).orElse(BigDecimal.ZERO)),
                        false);
            }
            default -> {
                require(units.perRequest().isPresent(), "per-request");
                yield bound(sent, price, BigDecimal.ZERO, true);
            }
        };
    }

    private static BigDecimal ofTokens(
            Price price, TokenKind inputKind, long input, TokenKind outputKind, long output) {
        return CostBound.ofTokens(
                price, List.of(), EnumSet.of(TokenKind.INPUT, inputKind), input, Set.of(outputKind), output);
    }

    private static CostBound bound(ModelRequest sent, Price price, BigDecimal cost, boolean isFixed) {
        return new CostBound(
                sent, Price.roundUp(cost) + price.units().perRequest().orElse(0L), List.of(), isFixed, 0);
    }

    private static void require(boolean holds, String fields) throws NoPriceException {
        if (!holds) {
            throw new NoPriceException(fields);
        }
    }

    private static String orAuto(String text) {
        return text.isEmpty() ? "auto" : text;
    }
}
