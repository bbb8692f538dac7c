import type { Uploads } from './uploads.ts'

export interface InviteFile {
  file: File
  /** The author's name, as the file claims it. */
  from: string
  importOnly(): void
}

async function inviterOf(file: File): Promise<string | undefined> {
  const { inviteInFile, MAX_FILE_BYTES } = await import('../../../node-core/contract/social/share-file.ts')
  return file.size <= MAX_FILE_BYTES ? inviteInFile(await file.text())?.from : undefined
}

/** Passes a single shared file with an invite to `ask`, and imports everything else. */
export const askingAboutInvites = (uploads: Uploads, ask: (invite: InviteFile) => void): Uploads => ({
  ...uploads,
  get current() {
    return uploads.current
  },
  add(picked) {
    const importOnly = (): void => uploads.add(picked)
    const [only, other] = picked.flatMap(({ files }) => files)
    if (!only || other || !/\.html?$/i.test(only.path)) return importOnly()
    inviterOf(only.file).then((from) => (from ? ask({ file: only.file, from, importOnly }) : importOnly()), importOnly)
  },
})
