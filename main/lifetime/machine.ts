/** The machine as Electron and the system have it, for {@link createPacing}. */
import { networkInterfaces } from 'node:os'
import { net, powerMonitor } from 'electron'
import { isMetered, isOnBattery } from './linux.ts'
import type { SystemMonitor } from './work-policy.ts'

/** @param systemBus its address, where it is another than the usual; Linux alone has one */
export const electronSystemMonitor = (systemBus: string | undefined): SystemMonitor => ({
  on(listener) {
    powerMonitor.on('suspend', () => listener('suspend'))
    powerMonitor.on('resume', () => listener('resume'))
    powerMonitor.on('on-ac', () => listener('power'))
    powerMonitor.on('on-battery', () => listener('power'))
  },
  // On Linux Electron always denies it, and tells of no change.
  onBattery: async () => (process.platform === 'linux' ? await isOnBattery(systemBus) : powerMonitor.onBatteryPower),
  network() {
    const addresses = Object.values(networkInterfaces()).flatMap((some) => some?.map(({ address }) => address) ?? [])
    return JSON.stringify([net.isOnline(), addresses.sort()])
  },
  // Neither macOS nor Windows says it to programs without a native module of their own: there a person says so.
  metered: async () => (process.platform === 'linux' ? await isMetered(systemBus) : undefined),
})
