/** Linux specifics: AppImage handling and D-Bus queries. */
import { spawn } from 'node:child_process'
import { busDaemon, busSocket, callBus } from './dbus.ts'

/** D-Bus timeout in milliseconds. These calls never prompt the user. */
const busTimeoutMs = 1500
const systemBus = 'unix:path=/run/dbus/system_bus_socket'

/** Whether the desktop session displays tray icons. */
export async function hasTrayHost(sessionBus: string | undefined): Promise<boolean> {
  const socket = busSocket(sessionBus)
  if (socket === undefined) return false
  const call = { ...busDaemon, member: 'NameHasOwner', arguments: ['org.kde.StatusNotifierWatcher'] }
  return (await callBus(socket, call, busTimeoutMs)) === true
}

/**
 * Whether NetworkManager reports or guesses a metered connection. Undefined if unknown.
 * @param address overrides the system bus address
 */
export async function isMetered(address: string = systemBus): Promise<boolean | undefined> {
  // NMMetered: 1 yes, 2 no, 3 yes by guess, 4 no by guess, 0 unknown
  const metered = await propertyOf('NetworkManager', 'Metered', address)
  return metered === 1 || metered === 3 ? true : metered === 2 || metered === 4 ? false : undefined
}

/**
 * Whether UPower reports battery power. False if unknown.
 * @param address overrides the system bus address
 */
export const isOnBattery = async (address: string = systemBus): Promise<boolean> =>
  (await propertyOf('UPower', 'OnBattery', address)) === true

/** Reads a property of a freedesktop.org service whose object path matches its name. */
async function propertyOf(service: string, name: string, address: string): Promise<number | boolean | undefined> {
  const socket = busSocket(address)
  if (socket === undefined) return undefined
  const call = {
    destination: `org.freedesktop.${service}`,
    path: `/org/freedesktop/${service}`,
    interface: 'org.freedesktop.DBus.Properties',
    member: 'Get',
    arguments: [`org.freedesktop.${service}`, name],
  }
  return await callBus(socket, call, busTimeoutMs)
}

/**
 * Launches an AppImage after this process exits. Electron's `relaunch` does not work: its helper runs from this process's
 * temporary mount and cannot gain the privileges needed to mount the AppImage again.
 */
export function launchAfterExit(appImage: string, args: readonly string[]): void {
  // The pipe is open for as long as this process runs.
  const waits = ['-c', 'cat >/dev/null; exec "$@"', 'sh', appImage, ...args]
  spawn('/bin/sh', waits, { detached: true, stdio: ['pipe', 'ignore', 'ignore'] }).unref()
}
