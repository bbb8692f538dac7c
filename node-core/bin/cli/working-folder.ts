/** The folder in which the user ran the command. */
import { VivimError } from '../../contract/errors.ts'

/**
 * The portable Windows app starts in a temporary folder. It returns to the user's only if `vivim.cmd` has named it.
 * Error: `bad-request` if it has not.
 */
export function workingFolder(): string {
  const { PORTABLE_EXECUTABLE_FILE, VIVIM_WORKING_FOLDER } = process.env
  if (process.versions['electron'] && PORTABLE_EXECUTABLE_FILE && !VIVIM_WORKING_FOLDER)
    throw new VivimError(
      'bad-request',
      'The portable app cannot tell which folder you are in. Install the vivim command in Settings, and use that.',
    )
  return process.cwd()
}

/** Like `workingFolder`, for a command that can do without it. The folder may also have been deleted. */
export function knownFolder(): string | undefined {
  try {
    return workingFolder()
  } catch {
    return undefined
  }
}
