/** The defaults that the setting `homeServer` changes. A container's host name is random, so it does not name the device. */
export const homeServerDefaults = (address: unknown, dataDirectory: string): Record<string, unknown> =>
  typeof address === 'string'
    ? {
        host: '0.0.0.0',
        port: address.replace(/.*:/, ''),
        localTls: true,
        deviceName: 'Home server',
        homeServerBackups: `${dataDirectory}-backups`,
      }
    : {}
