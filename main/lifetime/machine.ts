/** Power and network state from Electron and the OS, for {@link createWorkPolicyController}. */
import { networkInterfaces } from 'node:os'
import { net, powerMonitor, powerSaveBlocker } from 'electron'
import { isMetered, isOnBattery } from './linux.ts'
import type { SystemMonitor } from './work-policy.ts'

/** @param systemBus overrides the D-Bus system bus address on Linux */
export const electronSystemMonitor = (systemBus: string | undefined): SystemMonitor => ({
  on(listener) {
    powerMonitor.on('suspend', () => listener('suspend'))
    powerMonitor.on('resume', () => listener('resume'))
    powerMonitor.on('on-ac', () => listener('power'))
    powerMonitor.on('on-battery', () => listener('power'))
  },
  // On Linux, Electron always reports AC power and emits no change events.
  onBattery: async () => (process.platform === 'linux' ? await isOnBattery(systemBus) : powerMonitor.onBatteryPower),
  preventSleep() {
    const id = powerSaveBlocker.start('prevent-app-suspension')
    return () => void powerSaveBlocker.stop(id)
  },
  network() {
    const addresses = Object.values(networkInterfaces()).flatMap((some) => some?.map(({ address }) => address) ?? [])
    return JSON.stringify([net.isOnline(), addresses.sort()])
  },
  // macOS and Windows expose this only to native modules, so the user sets it manually.
  metered: async () => (process.platform === 'linux' ? await isMetered(systemBus) : undefined),
})
