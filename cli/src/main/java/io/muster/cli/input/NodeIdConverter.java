package io.muster.cli.input;

import io.muster.config.NodeKeys;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a node id as the config file does. */
public final class NodeIdConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        try {
            return NodeKeys.NODE_ID.read(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
