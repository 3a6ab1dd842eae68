package io.weir.node.auth.external;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A Protobuf message by the numbers of its fields. Envoy's generated classes have 30 MB. */
record Message(UnknownFieldSet fields) {
    static Message parse(ByteString bytes) throws InvalidProtocolBufferException {
        return new Message(UnknownFieldSet.parseFrom(bytes));
    }

    boolean has(int field) {
        return fields.hasField(field);
    }

    long number(int field) {
        List<Long> values = fields.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }

    List<ByteString> all(int field) {
        return fields.getField(field).getLengthDelimitedList();
    }

    ByteString bytes(int field) {
        return all(field).isEmpty()
                ? ByteString.EMPTY
                : all(field).get(all(field).size() - 1);
    }

    Message message(int field) throws InvalidProtocolBufferException {
        return parse(ByteString.copyFrom(all(field))); // repetitions are merged
    }

    List<Message> messages(int field) throws InvalidProtocolBufferException {
        List<Message> messages = new ArrayList<>();
        for (ByteString bytes : all(field)) {
            messages.add(parse(bytes));
        }
        return messages;
    }

    static final class Builder {
        private final UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();

        Builder add(int field, ByteString value) {
            fields.mergeLengthDelimitedField(field, value);
            return this;
        }

        Builder add(int field, String value) {
            return add(field, ByteString.copyFromUtf8(value));
        }

        Builder add(int field, Builder value) {
            return add(field, value.fields.build().toByteString());
        }

        Builder add(int field, long value) {
            fields.mergeField(
                    field, UnknownFieldSet.Field.newBuilder().addVarint(value).build());
            return this;
        }

        Builder add(int field, Map<String, String> map) {
            map.forEach((key, value) -> add(field, new Builder().add(1, key).add(2, value)));
            return this;
        }

        byte[] bytes() {
            return fields.build().toByteArray();
        }
    }
}
