/** A home server's address, and the Compose file and command that start one. Pure. */
import { z } from 'zod'
import { DEFAULT_PORT } from './loopback-url.ts'

/** The hosts that a node's own certificate authority may certify, apart from IPv6 and link-local addresses. */
const PRIVATE_HOST =
  /^((10\.\d+|127\.\d+|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.\d+\.\d+|([a-z\d]([a-z\d-]{0,61}[a-z\d])?\.){1,3}local)$/

/** Returns `HOST:PORT`, or undefined unless the text is a private IPv4 address or a `.local` name, with an optional port. */
export function parseServerAddress(typed: string): string | undefined {
  const [, host = '', digits = DEFAULT_PORT] = /^(?:https?:\/\/)?([^:/]+)(?::(\d+))?\/?$/.exec(typed.trim().toLowerCase()) ?? []
  const port = Number(digits)
  // One port serves both HTTP and HTTPS, so it cannot be the default of either.
  const isUsable = port >= 1024 && port <= 65_535
  const url = `http://${host}`
  return isUsable && PRIVATE_HOST.test(host) && URL.canParse(url) && new URL(url).hostname === host
    ? `${host}:${port}`
    : undefined
}

export const serverAddress = z
  .string()
  .refine((text) => parseServerAddress(text) === text, 'must be a private address or a .local name, with a port from 1024')

const portOf = (address: string): string => address.replace(/.*:/, '')

export const serverCommand = (address: string, link: string): string =>
  `vivim serve --no-link --home-server ${address} --join ${link}`

/** Where a container keeps the library, its key and the backups. */
export interface ServerFolder {
  /** An absolute path on the NAS. */
  readonly path: string
  /** `UID:GID` of the folder's owner, as whom the container then runs. Empty: the image's own user. */
  readonly owner: string
}

/** Compose would read a colon as a separator and a dollar sign as a variable. The others would need quoting in YAML. */
export const isServerFolder = (path: string): boolean => /^(\/[^/:$"\\\p{C}\p{Zl}\p{Zp}]+)+\/?$/u.test(path)
export const isFolderOwner = (owner: string): boolean => /^(\d{1,10}:\d{1,10})?$/.test(owner)

/**
 * Without a published `image`, the file names the user's own build, which must never be fetched from a registry.
 * The node makes its three subfolders itself, so that it owns them whoever owns the folder.
 */
export const composeFile = (address: string, link: string, image: string | null, folder: ServerFolder): string => `services:
  vivim:
    image: ${image ?? 'vivim\n    pull_policy: never'}
    restart: unless-stopped
    ports: ["${portOf(address)}:${DEFAULT_PORT}"]
    volumes:
      - "${folder.path}:/vivim"${folder.owner && `\n    user: "${folder.owner}"`}
    environment:
      VIVIM_DATA: /vivim/data
      VIVIM_HOME_SERVER: "${address}"
      VIVIM_HOME_SERVER_BACKUPS: /vivim/backups
      VIVIM_HOME_SERVER_FOLDER: "${folder.path}"
      VIVIM_JOIN: "${link}"
      VIVIM_PASSPHRASE_FILE: ""
      XDG_CONFIG_HOME: /vivim/key
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 1m
`

/** Only a node's first accounts get mailboxes, because the public relays are volunteers'. */
export const MAX_MAIL_ACCOUNTS = 5
