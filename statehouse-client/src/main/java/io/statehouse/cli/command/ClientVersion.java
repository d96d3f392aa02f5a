package io.statehouse.cli.command;

import picocli.CommandLine.IVersionProvider;

/** Provides the version of statehousectl itself; the {@code version} command shows the server's. */
final class ClientVersion implements IVersionProvider {
    @Override
    public String[] getVersion() {
        String version = ClientVersion.class.getPackage().getImplementationVersion();
        return new String[] {"statehousectl " + (version == null ? "(development build)" : version)};
    }
}
