import { useText } from '../../app/language/language.tsx'
import { pickFiles } from '../../app/uploads/picking.ts'
import { useUploads } from '../../app/uploads/uploads-context.tsx'
import { FilePicker } from '../../components/forms/file-picker.tsx'

/** Picks a shared file, and treats it like one that was dropped on the window. `before` decides when. */
export function OpenInviteFile({ before }: { before(open: () => void): void }) {
  const text = useText()
  const [, uploads] = useUploads()
  return (
    <FilePicker
      label={text('friends.share.open')}
      accept=".html,.htm"
      choose={(files) => before(() => uploads.add(pickFiles(files)))}
    />
  )
}
