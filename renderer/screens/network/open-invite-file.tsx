import { useRef } from 'react'
import { useText } from '../../app/language/language.tsx'
import { pickFiles } from '../../app/uploads/picking.ts'
import { useUploads } from '../../app/uploads/uploads-context.tsx'
import { Button } from '../../components/button.tsx'

/** Picks a shared file, and treats it like one that was dropped on the window. `before` decides when. */
export function OpenInviteFile({ before }: { before(open: () => void): void }) {
  const text = useText()
  const [, uploads] = useUploads()
  const input = useRef<HTMLInputElement>(null)
  return (
    <div>
      <Button onClick={() => input.current?.click()}>{text('friends.share.open')}</Button>
      <input
        ref={input}
        type="file"
        accept=".html,.htm"
        hidden
        onChange={({ currentTarget }) => {
          const picked = pickFiles([...(currentTarget.files ?? [])])
          currentTarget.value = ''
          before(() => uploads.add(picked))
        }}
      />
    </div>
  )
}
