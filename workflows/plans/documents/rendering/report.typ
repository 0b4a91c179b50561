// A titled report. This file is appended to the built-in forms.typ and uses its functions.
#{
  let (title, subtitle, wide, scale, passages) = forms.report
  set page(flipped: true, margin: (x: 12mm, top: 18mm, bottom: 26mm)) if wide
  set page(header: none) if not forms.report.at("numbered", default: true)
  show heading: it => block(sticky: true, above: 13pt * scale, below: 5pt, text(size * 1.125 * scale, fill: accent, it.body))
  block(width: 100%, below: 4mm, align(center, {
    par(text(size * 1.25, strong(kept(title))))
    if subtitle != "" { par(kept(subtitle)) }
  }))
  for one in passages {
    if "rows" in one or one.level > 0 { passage(one) } else { scaled(scale, paragraph(one)) }
  }
}
