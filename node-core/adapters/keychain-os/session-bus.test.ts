import { describe, expect, it } from 'vitest'
import { socketOf } from './session-bus.ts'

describe('the socket path parsed from a D-Bus session bus address list', () => {
  it('is the path of the first Unix socket when the list has several addresses', () => {
    expect(socketOf('unix:path=/run/user/1000/bus')).toBe('/run/user/1000/bus')
    expect(socketOf('unix:path=/tmp/dbus-a%20b,guid=0123')).toBe('/tmp/dbus-a b')
    expect(socketOf('unix:guid=0123,path=/tmp/x')).toBe('/tmp/x')
    expect(socketOf('unix:abstract=/tmp/dbus-x')).toBe('\0/tmp/dbus-x')
    expect(socketOf('tcp:host=localhost,port=1;unix:path=/second')).toBe('/second')
  })

  it('is undefined when the list has no Unix socket path', () => {
    for (const addresses of [undefined, '', 'autolaunch:', 'tcp:host=localhost', 'unix:tmpdir=/tmp', 'nonsense']) {
      expect(socketOf(addresses)).toBeUndefined()
    }
  })
})
