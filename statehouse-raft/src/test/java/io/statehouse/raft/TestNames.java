package io.statehouse.raft;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Resolves host names under {@code .members.test} to what tests say, and all others as Java does; found as a service. */
public final class TestNames extends InetAddressResolverProvider {
    private static final String DOMAIN = ".members.test";
    private static final Map<String, String> ADDRESSES = new ConcurrentHashMap<>();

    /** From now on, the name in this domain resolves to a literal address. Returns the host name. */
    public static String resolve(String name, String address) {
        ADDRESSES.put(name + DOMAIN, address);
        return name + DOMAIN;
    }

    /** From now on, the name does not resolve. */
    public static String forget(String name) {
        ADDRESSES.remove(name + DOMAIN);
        return name + DOMAIN;
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        // Java asks for this with the first name that it resolves, and decides behind that how long it keeps names.
        HostNames.resolveAgainSoon();
        InetAddressResolver usual = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
                if (!host.endsWith(DOMAIN)) {
                    return usual.lookupByName(host, policy);
                }
                String address = ADDRESSES.get(host);
                if (address == null) {
                    throw new UnknownHostException(host);
                }
                return Stream.of(InetAddress.getByAddress(
                        host, InetAddress.getByName(address).getAddress()));
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return usual.lookupByAddress(address);
            }
        };
    }

    @Override
    public String name() {
        return "tests";
    }
}
