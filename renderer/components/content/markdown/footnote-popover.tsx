import { Popover, PopoverDisclosure, PopoverProvider } from '@ariakit/react'
import type { FootnoteProps } from '../../../../node-core/view/kit.ts'
import { useText } from '../../../app/language/language.tsx'

export default function FootnotePopover({ label, children }: FootnoteProps) {
  const text = useText()
  return (
    <PopoverProvider>
      <sup>
        <PopoverDisclosure className="v-reference" aria-label={text('content.footnote', { label })}>
          {label}
        </PopoverDisclosure>
      </sup>
      <Popover className="v-popover" gutter={4} portal aria-label={text('content.footnote', { label })}>
        {children}
      </Popover>
    </PopoverProvider>
  )
}
