/** Linux autostart entries, following the freedesktop.org Desktop Entry and Autostart specifications. */

/** The entry for a program and its arguments. */
export const desktopEntry = (command: readonly string[]): string =>
  [
    '[Desktop Entry]',
    'Type=Application',
    'Name=VIVIM',
    `Exec=${asString(command.map(quoted).join(' '))}`,
    'Icon=vivim-desktop',
    'Terminal=false',
    'StartupNotify=false',
    'X-GNOME-Autostart-enabled=true',
    '',
  ].join('\n')

/** Whether an entry is enabled. Desktops disable it by setting one of two keys. */
export const startsAtLogin = (entry: string): boolean =>
  /^\[Desktop Entry\]/m.test(entry) && !/^(?:Hidden\s*=\s*true|X-GNOME-Autostart-enabled\s*=\s*false)\s*$/m.test(entry)

/** Quotes one `Exec` argument, escaping reserved characters and doubling `%`. */
const quoted = (argument: string): string => `"${argument.replaceAll(/[\\"`$]/g, '\\$&').replaceAll('%', '%%')}"`

/** Applies the escaping for string values, on top of argument quoting. */
const asString = (text: string): string => text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r')
