"""Adds the image of a page of text as a PowerPoint picture.

python-pptx's `add_picture` refuses the JPEG files of many cameras, which hold several images, and
searches the whole presentation for each picture.
"""

from pathlib import PurePosixPath

from pptx.opc.constants import RELATIONSHIP_TYPE
from pptx.opc.packuri import PackURI
from pptx.parts.image import ImagePart
from pptx.slide import Slide

from playground.slides.powerpoint.markup import Area, parse, render_area
from playground.slides.powerpoint.shapes import RECTANGLE, render_name
from playground.text.blocks import Image


def add_picture(slide: Slide, image: Image, area: Area) -> None:
    stem = f"{PurePosixPath(slide.part.partname).stem}-{len(slide.part.rels)}"
    name = PackURI(f"/ppt/media/{stem}.{image.format}")
    part = ImagePart(name, f"image/{image.format}", slide.part.package, image.data)
    link = slide.part.relate_to(part, RELATIONSHIP_TYPE.IMAGE)
    picture = (
        f"<p:pic><p:nvPicPr>{render_name(image.path.name, image.description)}"
        '<p:cNvPicPr><a:picLocks noChangeAspect="1"/></p:cNvPicPr><p:nvPr/></p:nvPicPr>'
        f'<p:blipFill><a:blip r:embed="{link}"/><a:stretch><a:fillRect/></a:stretch></p:blipFill>'
        f"<p:spPr><a:xfrm>{render_area(area)}</a:xfrm>{RECTANGLE}</p:spPr></p:pic>"
    )
    slide.shapes.element.extend(parse(picture))
